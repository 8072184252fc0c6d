import { describe, expect, it } from 'vitest';
import { parseHcl, parseInterpolations } from './parse.ts';
import { type Body, childrenOf, constantOf, type Expression, maxDepth } from './syntax.ts';

/** A tree in one line. */
function shown(node: Expression): string {
  if (node.kind === 'text') return JSON.stringify(node.text);
  if (node.kind === 'literal') return node.text;
  if (node.kind === 'name') return node.name;
  if (node.kind === 'traversal')
    return (
      shown(node.of) + node.steps.map((step) => (typeof step === 'string' ? `.${step}` : `[${shown(step)}]`)).join('')
    );
  return `${node.kind === 'call' ? node.name : node.kind}(${childrenOf(node).map(shown).join(' ')})`;
}

const outline = ({ attributes, blocks }: Body): string[] => [
  ...[...attributes].map(([name, value]) => `${name}=${shown(value)}`),
  ...blocks.map((block) => `${block.header.join(' ')} {${outline(block).join(' ')}}`),
];

describe('an expression', () => {
  it.each([
    ['-1.5e3 + !b * (c)', 'operation(1.5e3 b c)'],
    ['a ? b : c ? d : null', 'conditional(a b conditional(c d null))'],
    ['a-b.0.c[*].d.*["e"]', 'a-b.0.c.*.d.*[template("e")]'],
    ['provider::aws::arn(\n a, # b\n c...\n)', 'provider::aws::arn(a operation(c))'],
    ['[\n a\n ? 1\n : 2,\n]', 'list(conditional(a 1 2))'],
    ['{\n a = 1\n (b) : -2, "c" = {}\n}', 'object("a" 1 b operation(2) template("c") object())'],
    ['{\n for k, v in a :\n k => v...\n if b\n}', 'for(a k v b)'],
    ['[for v in a : v /* ] */]', 'for(a v)'],
    ['größe', 'größe'],
    ['"a\\n\\"\\u00e9 $${b} %%{c} $ % # //"', 'template("a\\n\\"é ${b} %{c} $ % # //")'],
    ['"${f("}", { a = "${b}" })}c"', 'template(f(template("}") object("a" template(b))) "c")'],
    ['"a ${~ b ~} c"', 'template("a" b "c")'],
    [
      '"%{ if a }b%{ else }%{ for c in d }${c}%{ endfor }%{ endif }"',
      'template(conditional(a template("b") template(for(d template(c)))))',
    ],
    ['<<-E\n  # "\\n ${a}E\n  E2\n  E', 'template("  # \\"\\\\n " a "E\\n  E2\\n")'],
    ['f(<<A\n${<<B\nA\nB\n}\nA\n)', 'f(template(template("A\\n") "\\n"))'],
  ])('%j is parsed', (text, expected) => {
    const file = parseHcl('a.tf', `a = ${text}\nb = 1`);
    expect(file).not.toHaveProperty('errorLine');
    expect(outline(file)).toEqual([`a=${expected}`, 'b=1']);
  });

  it.each(['"a', '"\\q"', '"${a"', '"%{ if a }"', '"%{ endif }"', '<<E\na', '[a b]', 'a b', 'f(', '/* a', "'a'", ''])(
    '%j is an error',
    (text) => expect(parseHcl('a.tf', `z = 1\na = ${text}\n`).errorLine).toBeGreaterThan(1),
  );
});

describe('a file', () => {
  const text = '# a {\nblock "x" y { // }\n  a = <<E\nE\n  /* b = 1 */ inner { c = true }\n}\n';

  it.each([text, `\uFEFF${text}`, text.replaceAll('\n', '\r\n'), text.replaceAll(' ', '\t'), text.trimEnd()])(
    'is read however it was saved: %j',
    (saved) => {
      const file = parseHcl('a.tf', saved);
      expect([outline(file), file.errorLine]).toEqual([['block x y {a=template() inner {c=true}}'], undefined]);
      expect(file.comments.map(({ start }) => saved.slice(start, start + 2))).toEqual([
        expect.stringContaining('#'),
        '//',
        '/*',
      ]);
    },
  );

  it('is read on after an error, whose line it reports', () => {
    const file = parseHcl('a.tf', 'a {\n  b = = 1\n  c = 2\n}\nd {\n');
    expect([outline(file), file.errorLine]).toEqual([['a {c=2}', 'd {}'], 2]);
  });

  it('in the JSON syntax has the same tree, but its values are no templates', () => {
    const json = JSON.stringify({ '//': 'a', module: { m: [{ a: '${f(b)}/c', d: [1], e: '${' }] } });
    expect(outline(parseHcl('a.tf.json', json))).toEqual([
      'module m {a=template(f(b) "/c") d=list(1) e=template("${")}',
    ]);
    expect(constantOf(parseHcl('a.tfvars.json', '{"module":"${a}"}').attributes.get('module'))).toBe('${a}');
    expect(parseHcl('a.tf.json', '{').errorLine).toBe(1);
  });
});

it('a file that may be a template gives the interpolations that are HCL', () => {
  const found = parseInterpolations('${A:-b} $${c} %{ for d in f(e) ~}\n# ${g} ${');
  expect(found.map(shown)).toEqual(['f(e)', 'g']);
});

describe('large input', () => {
  const many = 50_000;

  it.each(['(', '[', '{a=', 'f(', '"${', 'a?b:', 'a[', '<<E\n${'])('%j nested too deeply is an error', (opener) => {
    expect(parseHcl('a.tf', `a = ${opener.repeat(many)}`).errorLine).toBeDefined();
  });

  it('blocks, directives and JSON nested too deeply are errors', () => {
    expect(parseHcl('a.tf', 'a {\n'.repeat(many)).errorLine).toBe(maxDepth + 1);
    expect(parseHcl('a.tf', `a = "${'%{if a}'.repeat(many)}"`).errorLine).toBe(1);
    expect(parseHcl('a.tf.json', `{"a":${'['.repeat(many)}${']'.repeat(many)}}`).errorLine).toBe(1);
  });

  it.each(['+a', '.a', '/**/'])('a long chain of %j is no deeper than a short one', (step) => {
    expect(parseHcl('a.tf', `a = a${step.repeat(many)}`)).not.toHaveProperty('errorLine');
  });
});
