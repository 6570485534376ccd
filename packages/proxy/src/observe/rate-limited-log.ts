export { RateLimitedLog } from '@lictor/base';
