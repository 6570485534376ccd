// Lictor's own rules for oxlint. Each bans the copy of a helper that exists once, in `@lictor/base`, and names that helper.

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

export default {
  meta: { name: 'lictor' },
  rules: {
    'one-message-of': ban('Use `messageOf` or `toError` of @lictor/base.', {
      ConditionalExpression: /^(\w+) instanceof Error \? \1(?:\.message : String\(\1\)| : new Error\(String\(\1\)\))$/,
      MemberExpression: /^\(\w+ as Error\)\.message$/,
    }),
    'one-is-object': ban('Use `isObject` of @lictor/base.', {
      LogicalExpression:
        /typeof (\S+) === 'object' && \1 !== null && !Array\.isArray\(\1\)$|typeof (\S+) !== 'object' \|\| \2 === null \|\| Array\.isArray\(\2\)$/,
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
