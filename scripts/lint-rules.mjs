// Lictor's own rules for oxlint. Each bans a second way to something that exists once, and names the first.

/** The packages whose `/internal` has all names that the repository uses, the public ones too. */
const WITH_INTERNAL = 'agent|api|client-agent|config|dataplane|mesh|pki|protocol|proxy|raft|server|traffic|xds';
const FOR_USERS = new RegExp(`'@lictor/(?:${WITH_INTERNAL}|protocol/(?:schema|service-name|system|telemetry|testing))'`);

/** A rule that reports the nodes whose source text matches the pattern for their type. Line breaks and indentation count as one blank. */
function ban(message, patterns) {
  return {
    meta: { type: 'problem', docs: { description: message } },
    create: (context) =>
      Object.fromEntries(
        Object.entries(patterns).map(([type, pattern]) => [
          type,
          (node) => {
            if (pattern.test(context.sourceCode.getText(node).replace(/\s+/g, ' '))) context.report({ node, message });
          },
        ]),
      ),
  };
}

function banImports(message, pattern) {
  const from = new RegExp(`^(?:(?:import|export) [^=(]* from |import\\()${pattern.source}`);
  return ban(message, { ImportDeclaration: from, ImportExpression: from, ExportNamedDeclaration: from, ExportAllDeclaration: from });
}

export default {
  meta: { name: 'lictor' },
  rules: {
    'one-import-path': banImports("This entry point is for users. Import from the package's `/internal`, or from @lictor/base.", FOR_USERS),
    'no-foreign-source': banImports(
      "Import from the package's entry points. `/internal/testing` has what only tests need.",
      /'(?:\.\.\/)+(?:packages\/)?[\w-]+\/src\//,
    ),
    'no-deprecated-import': banImports(
      'Only the entry point of a package imports its adapters for released names.',
      /'[^']*\/(?:deprecated[^']*|released\.ts)'/,
    ),
    'one-message-of': ban('Use `messageOf` or `toError` of @lictor/base.', {
      ConditionalExpression: /^(\w+) instanceof Error \? \1(?:\.message : String\(\1\)| : new Error\(String\(\1\)\))$/,
      MemberExpression: /^\(\w+ as Error\)\.message$/,
    }),
    'one-is-object': ban('Use `isObject` of @lictor/base.', {
      LogicalExpression:
        /typeof (\S+) === 'object' && \1 !== null && !Array\.isArray\(\1\)$|typeof (\S+) !== 'object' \|\| \2 === null \|\| Array\.isArray\(\2\)$/,
    }),
    'one-socket-reset': ban('Use `resetSocket` of @lictor/base/system. This call throws for TLS and Unix sockets, and can leak a socket.', {
      MemberExpression: /\.resetAndDestroy$/,
    }),
    'one-backoff': ban('Use `backoffMs` of @lictor/base, which has a limit and jitter.', {
      BinaryExpression: /^\S*(?:Ms|_MS|1000) \* (?:2 \*\* .*(?:[fF]ail|[aA]ttempt|[rR]etr).*|(\S+) \* \1)$/,
      AssignmentExpression: /^(\S+Ms) = .*Math\.min\(.*(?:2 \* \1|\1 \* 2)\b|Ms \*= 2$/,
    }),
    'one-token-bucket': ban('Use `TokenBucket` of @lictor/base.', {
      AssignmentExpression: /^(\S*tokens) = Math\.min\(.*\1 \+/i,
    }),
    'one-blocking-query-loop': ban('Use `followQuery` of @lictor/base, which handles indexes that go back and servers that do not block.', {
      WhileStatement: /\bawait\b[^;]*\bminIndex\b/,
      ForStatement: /\bawait\b[^;]*\bminIndex\b/,
    }),
    'one-time-slicer': ban('Use `SliceQueue` of @lictor/base/system, so that all long work of a process shares one slice in each turn.', {
      VariableDeclarator: /^\w*SLICE_MS =/,
      ImportDeclaration: /\bsetImmediate\b.* from 'node:timers\/promises'/,
      AwaitExpression: /^await new Promise\(\((\w+)\) => setImmediate\(\1\)\)$/,
    }),
    'one-telemetry-format': ban('Use the log and Prometheus formats of @lictor/base/telemetry.', {
      TemplateLiteral: /# TYPE \$\{|\[\$\{level\.toUpperCase\(\)\}\]/,
      Literal: /^'\[(?:TRACE|DEBUG|INFO|WARN|ERROR)\] ?'$/,
    }),
  },
};
