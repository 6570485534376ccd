// Plants a bug in a proxy's process: passing on a chunk with the text `boom` throws, in the middle of a socket's callback.
import { Socket } from 'node:net';

const write = Reflect.get(Socket.prototype, 'write');
Socket.prototype.write = function (chunk, ...rest) {
  if (Buffer.isBuffer(chunk) && chunk.includes('boom')) throw new Error('planted fault');
  return write.call(this, chunk, ...rest);
};
