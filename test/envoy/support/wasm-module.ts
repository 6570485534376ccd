type Bytes = readonly number[];

const SECTION = { type: 1, import: 2, function: 3, memory: 5, export: 7, code: 10, data: 11 };
const [I32, CONST, CALL, DROP, END] = [0x7f, 0x41, 0x10, 0x1a, 0x0b];
const [FUNCTION, MEMORY] = [0, 2];
const RESPONSE_HEADERS = 2;

/** Assembles a module for the proxy-wasm interface that adds a header to each response. Name and value have under 64 bytes together. */
export function headerModule(name: string, value: string): Uint8Array {
  const addHeader = [...[RESPONSE_HEADERS, 0, name.length, name.length, value.length].flatMap((number) => [CONST, number]), CALL, 0, DROP];
  const functions = [
    { exported: 'proxy_abi_version_0_2_1', type: signature(0, 0), code: [] },
    { exported: 'malloc', type: signature(1, 1), code: [CONST, 0] },
    { exported: 'proxy_on_context_create', type: signature(2, 0), code: [] },
    { exported: 'proxy_on_response_headers', type: signature(3, 1), code: [...addHeader, CONST, 0] },
  ];
  const types = functions.map((_, at) => [at + 1]);
  const bodies = functions.map(({ code }) => sized([0, ...code, END]));
  // The import has the index 0, among both types and functions.
  return Uint8Array.from([
    ...Buffer.from('\0asm\x01\0\0\0'),
    ...section('type', [signature(5, 1), ...functions.map(({ type }) => type)]),
    ...section('import', [[...text('env'), ...text('proxy_add_header_map_value'), FUNCTION, 0]]),
    ...section('function', types),
    ...section('memory', [[0, 1]]),
    ...section('export', [[...text('memory'), MEMORY, 0], ...functions.map(({ exported }, at) => [...text(exported), FUNCTION, at + 1])]),
    ...section('code', bodies),
    ...section('data', [[0, CONST, 0, END, ...text(name + value)]]),
  ]);
}

function signature(parameters: number, results: number): Bytes {
  return [0x60, ...[parameters, results].flatMap((length) => sized(Array.from({ length }, () => I32)))];
}

function section(name: keyof typeof SECTION, items: readonly Bytes[]): Bytes {
  return [SECTION[name], ...sized([items.length, ...items.flat()])];
}

function text(content: string): Bytes {
  return sized([...Buffer.from(content)]);
}

/** All lengths here are below 128, so each takes one byte. */
function sized(bytes: Bytes): Bytes {
  return [bytes.length, ...bytes];
}
