export { TrafficForwarder } from './forwarder.ts';
