// Turns the ES modules that rolldown writes into the scripts that packages/cli/src/loader/chunk-loader.ts runs. Rolldown's own CommonJS
// would call a getter for each use of another chunk's export. Here imports are constants, which is right as long as no imported name is
// assigned later and no chunks import each other. The build fails otherwise.

/** The name by which a chunk knows its `ChunkScope`. */
export const SCOPE = '$chunkScope';

const IMPORT = /^import (?:\{([^}]*)\} from )?"\.\/([^"]+)";$/gm;
const EXPORT = /^export \{([^}]*)\}(?: from "\.\/([^"]+)")?;$/gm;
const MODULE_SYNTAX = /^(import|export|await|(const|let|var) [^=\n]*= await)\b.*|(?<![\w$.])import(\(|\.meta).*/m;

export function chunksAsScripts() {
  return {
    name: 'chunks-as-scripts',
    generateBundle(_options, files) {
      const chunks = Object.values(files).filter(({ type }) => type === 'chunk');
      const checked = new Set();
      for (const { fileName } of chunks) refuseCycles(files, [fileName], checked);
      const exportsByFile = new Map(chunks.map(({ fileName, code }) => [fileName, exportsOf(code)]));
      for (const chunk of chunks) refuseImportsOfVariables(chunk, exportsByFile);
      for (const chunk of chunks) chunk.code = asScript(chunk, exportsByFile.get(chunk.fileName));
    },
  };
}

function refuseCycles(files, path, checked) {
  for (const next of files[path.at(-1)]?.imports ?? []) {
    if (path.includes(next)) throw new Error(`chunks import each other: ${[...path, next].join(' -> ')}`);
    if (!checked.has(next)) refuseCycles(files, [...path, next], checked);
  }
  checked.add(path.at(-1));
}

/** Maps each exported name to the expression for its value, and to whether that may change. */
function exportsOf(code) {
  // Rolldown declares constants with `const`, `function` or `var name = `. A compiled enum is filled by the function in its next line.
  const declarations = code.matchAll(/^(?:let ([\w$]+)|var ([\w$, ]+);$(?!\n\(function\())/gm);
  const variables = new Set(declarations.flatMap(([, single, list]) => (single ?? list).split(', ')));
  const found = new Map(/^export default /m.test(code) ? [['default', { value: '$default', isVariable: false }]] : []);
  for (const [, list, file] of code.matchAll(EXPORT)) {
    for (const [local, name] of namesOf(list)) {
      found.set(
        name,
        file === undefined ? { value: local, isVariable: variables.has(local) } : { value: `${load(file)}.${local}`, isVariable: true },
      );
    }
  }
  return found;
}

function refuseImportsOfVariables({ code, fileName }, exportsByFile) {
  for (const [, list = '', file] of code.matchAll(IMPORT)) {
    for (const [name, local] of namesOf(list)) {
      if (exportsByFile.get(file)?.get(name)?.isVariable !== false)
        throw new Error(`${fileName} imports ${local}, which is no constant of ${file}`);
    }
  }
}

function asScript({ code, fileName }, exported) {
  const body = code
    .replace(IMPORT, (_line, list = '', file) => `const { ${patternOf(list)} } = ${load(file)};`)
    .replace(EXPORT, '')
    .replace(/^export default /m, () => 'const $default = ')
    .replace(/(?<![\w$.])import\((?="(\.\/|node:))/g, () => `${SCOPE}.import(`)
    .replace(/(?<![\w$.])import\.meta\.(?=(url|filename|dirname|resolve)\b)/g, () => `${SCOPE}.meta.`);
  const [left] = MODULE_SYNTAX.exec(body) ?? [];
  if (left !== undefined) throw new Error(`${fileName} has module syntax that the chunk loader lacks: ${left}`);
  const members = [...exported].map(([name, { value, isVariable }]) =>
    isVariable ? `get ${name}() { return ${value}; }` : `${name}: ${value}`,
  );
  return asAscii(`(function (${SCOPE}) { 'use strict'; ${body}\nreturn { ${members.join(', ')} };\n})\n`, fileName);
}

/** V8 keeps the text of each chunk in memory, and at twice the size if one character is beyond Latin-1. */
function asAscii(code, fileName) {
  if (/(\\|\.raw`[^`]*)\P{ASCII}/u.test(code))
    throw new Error(`${fileName} has a character beyond ASCII where an escape means something else`);
  return code.replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Splits `a as b, c` into `[a, b]` and `[c, c]`. */
function namesOf(list) {
  return list.matchAll(/([\w$]+)(?: as ([\w$]+))?/g).map(([, first, second = first]) => [first, second]);
}

/** Turns `a as b, c` into `a: b, c: c`. The list is parsed, because rolldown may give an export the short name `as`. */
function patternOf(list) {
  return Array.from(namesOf(list), ([exported, local]) => `${exported}: ${local}`).join(', ');
}

function load(file) {
  return `${SCOPE}.load("./${file}")`;
}
