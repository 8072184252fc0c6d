/**
 * Finds the paths that HCL mentions. It works out the texts that each expression can have, with a wildcard for each computed part, so the
 * result errs towards too many paths.
 */
import { patternOf } from '../checkout/globs.ts';
import {
  type Body,
  blocksOf,
  type Call,
  childrenOf,
  constantOf,
  type Expression,
  maxDepth,
  namesOf,
} from '../hcl/syntax.ts';
import { aboutFiles, maxPathLength, mentionOf, moduleReferences, type Reference, wordsOf } from './mentions.ts';
import { computed, type Evaluator, ownFolder, pathFunction, type Texts } from './path-functions.ts';
import { referencesInText, withoutComments } from './text-references.ts';

/** What the nearest attribute, key or function does with a text. */
type Use = 'module' | 'path' | 'any';

const useOf = (name: string): Use =>
  name === 'source' || name === 'config_path' ? 'module' : aboutFiles.test(name) ? 'path' : 'any';

/** Text for people, which often quotes paths. */
export const isProse = (name: string, value: Expression): boolean =>
  (name === 'description' || name === 'error_message') &&
  value.kind === 'template' &&
  value.parts.every(({ kind }) => kind === 'text');

/** Conditions multiply the texts of an expression. Beyond this many, a part counts as computed, and its texts count by themselves. */
const maxTexts = 16;

/** Locals that repeat each other grow exponentially. A longer one counts as computed. */
const maxLocalLength = 1024;

interface FoundReferences {
  readonly references: readonly Reference[];
  /** False if locals are nested too deeply to follow. */
  readonly isComplete: boolean;
}

/** @param bodies the files of one module, which share their locals. */
export function referencesIn(bodies: readonly Body[]): FoundReferences {
  const evaluation = new Evaluation(bodies);
  for (const body of bodies) evaluation.body(body, 'any');
  evaluation.locals();
  return evaluation.result();
}

/** For expressions outside a module, such as those of a template. */
export function referencesInExpressions(expressions: readonly Expression[], use: Use = 'any'): readonly Reference[] {
  const evaluation = new Evaluation([]);
  for (const expression of expressions) evaluation.visit(expression, use);
  return evaluation.result().references;
}

/** Evaluates each expression once. A text is either built into a longer one or reported, never dropped. */
class Evaluation {
  readonly #found = new Map<string, Reference>();
  readonly #reported = new Set<string>();
  readonly #definitions = new Map<string, Expression[]>();
  readonly #values = new Map<string, Texts>();
  /** The locals whose texts became part of other expressions. */
  readonly #inlined = new Set<string>();
  #depth = 0;
  #isComplete = true;

  constructor(bodies: readonly Body[]) {
    for (const { attributes } of bodies.flatMap((body) => blocksOf(body, 'locals')))
      for (const [name, value] of attributes) {
        const definitions = this.#definitions.get(name) ?? [];
        this.#definitions.set(name, definitions);
        definitions.push(value);
      }
  }

  result(): FoundReferences {
    return { references: [...this.#found.values()], isComplete: this.#isComplete };
  }

  body({ attributes, blocks }: Body, outer: Use, isFile = true): void {
    for (const [name, value] of attributes) this.#named(name, value, outer);
    for (const block of blocks) {
      const [type = '', label = ''] = block.header;
      const isPathVariable = type === 'variable' && aboutFiles.test(label);
      if (!isFile || type !== 'locals' || block.blocks.length > 0)
        this.body(block, isPathVariable ? 'path' : 'any', false);
    }
  }

  /** A local that only starts other paths, as `repo = "../.."` does, is not a use of its whole folder. */
  locals(): void {
    const values = [...this.#definitions.keys()].map((name) => [name, this.#local(name)] as const);
    for (const [name, texts] of values) {
      const isStart = (text: string): boolean => this.#inlined.has(name) && /^\.[^*]*$/.test(text);
      this.#report(
        texts.filter((text) => !isStart(text)),
        useOf(name),
      );
    }
  }

  visit(node: Expression, use: Use): void {
    this.#report(this.#textsOf(node, use), use);
  }

  #named(name: string, value: Expression, outer: Use = 'any'): void {
    if (!isProse(name, value)) this.visit(value, useOf(name) === 'any' ? outer : useOf(name));
  }

  #textsOf(node: Expression, use: Use): Texts {
    this.#depth += 1;
    const texts = this.#evaluate(node, use);
    this.#depth -= 1;
    if (texts.length <= maxTexts) return texts;
    this.#report(texts, use);
    return computed;
  }

  #evaluate(node: Expression, use: Use): Texts {
    if (node.kind === 'text') return [node.text];
    if (node.kind === 'template')
      return this.#concat(
        node.parts.map((part) => this.#textsOf(part, use)),
        use,
      );
    if (node.kind === 'call') return this.#call(node, use);
    if (node.kind === 'conditional') {
      this.visit(node.condition, 'any');
      return [...new Set(node.branches.flatMap((branch) => this.#textsOf(branch, use)))];
    }
    if (node.kind === 'object') {
      for (const { key, value } of node.entries) {
        this.visit(key, key.kind === 'text' ? 'any' : use);
        this.#named(constantOf(key) ?? '', value);
      }
      return computed;
    }
    const [root, name = ''] = node.kind === 'traversal' && node.steps.length === 1 ? namesOf(node) : [];
    if (root === 'path' && /^(?:module|root|cwd)$/.test(name)) return ownFolder;
    if (root === 'local' && this.#definitions.has(name)) return this.#inline(name);
    for (const child of childrenOf(node)) this.visit(child, use === 'any' ? 'any' : 'path');
    return computed;
  }

  #call({ name, args }: Call, outer: Use): Texts {
    const use = outer !== 'any' || aboutFiles.test(name) ? 'path' : 'any';
    const evaluator: Evaluator = {
      textsOf: (node) => (node ? this.#textsOf(node, use) : computed),
      concat: (parts) => this.#concat(parts, use),
      report: (texts) => this.#report(texts, use),
      reportFiles: (texts) => this.#add(texts.map((text) => ({ kind: 'files', pattern: patternOf(text) }))),
    };
    const texts = pathFunction(name)?.(args, evaluator);
    if (texts) return texts;
    for (const arg of args) this.visit(arg, use);
    return computed;
  }

  #concat(parts: readonly Texts[], use: Use): Texts {
    let texts: Texts = [''];
    for (const part of parts) {
      const fits = texts.length * part.length <= maxTexts;
      if (!fits) this.#report(part, use);
      texts = texts.flatMap((start) => (fits ? part : computed).map((rest) => start + rest));
    }
    return texts;
  }

  #inline(name: string): Texts {
    if (this.#depth > 2 * maxDepth) {
      this.#isComplete = false;
      return computed;
    }
    const texts = this.#local(name);
    if (texts.length > maxTexts || texts.some((text) => text.length > maxLocalLength)) return computed;
    this.#inlined.add(name);
    return texts;
  }

  /** A local that refers to itself is computed. */
  #local(name: string): Texts {
    const known = this.#values.get(name);
    if (known) return known;
    this.#values.set(name, computed);
    const texts = (this.#definitions.get(name) ?? []).flatMap((value) => this.#textsOf(value, useOf(name)));
    this.#values.set(name, texts);
    return texts;
  }

  #report(texts: Texts, use: Use): void {
    for (const text of texts) {
      const key = `${use} ${text}`;
      if (this.#reported.has(key)) continue;
      if (text.length <= maxPathLength) this.#reported.add(key);
      this.#add(mentionsIn(text, use));
    }
  }

  #add(references: readonly Reference[]): void {
    for (const reference of references) this.#found.set(`${reference.kind} ${reference.pattern}`, reference);
  }
}

/** A text can be one path, a command line, or a whole script or document. */
function mentionsIn(text: string, use: Use): Reference[] {
  if (text.includes('\n')) return referencesInText(withoutComments(text));
  if (use === 'module' && text.startsWith('.') && text.length <= maxPathLength) return moduleReferences(text);
  // On Windows, backslashes separate the folders of any path.
  if (use === 'path' && /^\.\S*$/.test(text) && text.includes('\\'))
    return [...mentionOf(text, true), ...mentionsIn(text.replaceAll('\\', '/'), use)];
  // In `../(old)/a`, the first word does not stand for the whole folder above.
  const words = wordsOf(text.replaceAll('file://', ' ')).filter(
    (word) => !(word.endsWith('/') && text.startsWith(word)),
  );
  return [
    ...[text, ...words].flatMap((token) => mentionOf(token, use !== 'any')),
    ...(/[({]/.test(text) ? referencesInText(text) : []),
  ];
}
