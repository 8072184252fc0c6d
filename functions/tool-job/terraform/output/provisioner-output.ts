/**
 * The tool puts the resource's address before each line that a provisioner prints, and mixes the lines of several. A secret that wraps, as
 * Base64 does, would then no longer be recognized. So each resource's lines reach the log together, under one heading.
 */
import type { ToolLog } from '../../diagnostics/tool-log.ts';

export interface ProvisionerOutput {
  take(address: string, line: string): void;
  /** Logs what one resource, or every one, has printed so far. */
  flush(address?: string): void;
}

/** A secret that is cut once is still masked, as a prefix and a suffix. */
const maxHeld = 64 * 1024;

export function collectProvisionerOutput(log: Pick<ToolLog, 'append'>): ProvisionerOutput {
  const held = new Map<string, { readonly lines: string[]; size: number }>();
  function flush(address: string): void {
    const output = held.get(address);
    if (output) for (const line of [`${address}: provisioner output:`, ...output.lines]) log.append(line);
    held.delete(address);
  }
  return {
    take(address, line) {
      const output = held.get(address) ?? { lines: [], size: 0 };
      held.set(address, output);
      output.lines.push(line);
      output.size += line.length + 1;
      if (output.size >= maxHeld) flush(address);
    },
    flush(address) {
      for (const resource of address === undefined ? [...held.keys()] : [address]) flush(resource);
    },
  };
}
