// A worker of node:cluster that serves `pool` until its primary sends a message. It then leaves the mesh, and has to end by itself.
import cluster from 'node:cluster';
import { join } from '@lictor/sdk/connect';

const mesh = await join('pool');
const register = process.env['OWN_ID'] === undefined ? {} : { ID: process.env['OWN_ID'] };
mesh.createServer((_, response) => response.end(), { register }).listen(Number(process.env['PORT']), '127.0.0.1');
process.once('message', () => void mesh.close().then(() => cluster.worker?.disconnect()));
