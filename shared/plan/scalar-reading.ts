import type { OpRegistry } from '../model/op/op.ts';
import { valueAt } from '../yaml/shape-problems.ts';
import { type ChooseReading, readingBySchema } from '../yaml/unquoted.ts';

/** Reads the unquoted numbers and booleans of a plan as text wherever the op takes text. */
export function scalarReading(registry: OpRegistry): ChooseReading {
  return (scalar, [section, entry = '', ...path], root) => {
    if (section === 'providers') {
      const op = registry.find(String(entry), registry.ops(String(entry))[0] ?? '');
      return op ? readingBySchema(op.provider, path, scalar) : 'parsed';
    }
    if (section !== 'changes') return 'parsed';
    const line = valueAt(root, [section, entry]);
    const [adapter, name] = [valueAt(line, ['adapter']), valueAt(line, ['op'])];
    const op = typeof adapter === 'string' && typeof name === 'string' ? registry.find(adapter, name) : undefined;
    if (!op) return 'parsed';
    const reading = readingBySchema(op.params, path, scalar);
    if (reading !== 'ambiguous') return reading;
    return op.keepsType?.({ path, value: scalar.value, source: scalar.source, line, block: valueAt(root, ['providers', op.adapter]) }) ? reading : 'text';
  };
}
