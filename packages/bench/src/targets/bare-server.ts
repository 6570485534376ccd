// A bare node:http server that gives the same response to every request. Its arguments are the response's JSON file and the port.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { Answer } from '../load/answer.ts';

const [file = '', port = ''] = process.argv.slice(2);
const { status, headers, body } = JSON.parse(readFileSync(file, 'utf8')) as Answer;
createServer((request, response) => {
  request.resume();
  response.writeHead(status, [...headers]).end(body);
}).listen(Number(port), '127.0.0.1');
