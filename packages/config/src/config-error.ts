/** An error in the configuration. `message` is the reason alone; `detail` adds file, line, column and key. */
export { InputError as ConfigError } from '@lictor/protocol';
