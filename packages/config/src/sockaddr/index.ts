export { type InterfaceAddress, type ListInterfaces, privateIpv4Of, publicIpv6Of } from './interfaces.ts';
export { isLoopbackAddress } from './filters.ts';
export { NoDefaultRouteError } from './functions.ts';
export { expandTemplate } from './template.ts';
