import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

const KiB = 1024;
const MiB = 1024 * KiB;

/** The largest input of each kind, in bytes. docs/reference/limits.md#input-sizes-and-encodings states them, and a test compares the two. */
export const maxBytes = {
  plan: 4 * MiB,
  policy: 256 * KiB,
  recipe: 256 * KiB,
  atlantis: MiB,
  /** Any other file of the project that `init` looks at. */
  projectFile: 4 * MiB,
  /** Configuration, variable and lock files of a stack, where Lockkeeper reads them itself. */
  stackFile: 64 * MiB,
  valuesFile: 4 * MiB,
  /** All manifests of one line. */
  manifests: 16 * MiB,
  kustomization: 4 * MiB,
  /** GitHub sends no larger event. */
  workflowEvent: 25 * MiB,
  /** What Secrets Manager stores. */
  secretValue: 64 * KiB,
  secretsFile: 4 * MiB,
  secretCommandOutput: MiB,
  secretStoreResponse: 4 * MiB,
  /** After decompression. Far above the largest list page that any adapter requests. */
  providerResponse: 8 * MiB,
  githubResponse: 16 * MiB,
  mcpMessage: MiB,
  consoleRequest: 64 * MiB,
  /** Keeps a command below DynamoDB's item limit. */
  cliRequest: 256 * KiB,
  /** A payload includes the whole Slack message, which Slack limits to less than a quarter of this. */
  slackRequest: 256 * KiB,
} as const;

export const formatSize = (bytes: number): string => (bytes < MiB ? `${bytes / KiB} KiB` : `${bytes / MiB} MiB`);

const chunkBytes = 64 * 1024;

/** Reads at most one byte more than a limit, so that the caller can refuse a huge or endless input without holding it. @throws the system's error. */
export function readFileUpTo(path: string, limit: number): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    // Pipes and devices have no size.
    let bytes = Buffer.allocUnsafe(Math.min(fstatSync(descriptor).size || chunkBytes, limit) + 1);
    for (let length = 0; ;) {
      const read = readSync(descriptor, bytes, length, bytes.length - length, null);
      length += read;
      if (read === 0 || length > limit) return bytes.subarray(0, length);
      if (length === bytes.length) bytes = Buffer.concat([bytes], Math.min(2 * length, limit + 1));
    }
  } finally {
    closeSync(descriptor);
  }
}
