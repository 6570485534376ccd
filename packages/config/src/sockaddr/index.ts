export { type InterfaceAddress, type ListInterfaces, ipv6OnlyAddressesOf, privateIpv4Of, publicIpv6Of } from './interfaces.ts';
export { isLoopbackAddress } from './filters.ts';
export { expandTemplate, NoDefaultRouteError } from './functions.ts';
