/**
 * Takes a snapshot of these arrays and returns a reusable restore function.
 * It keeps the entries, not just the length: a search restores snapshots of branches that it has left.
 */
export function keepLogs(...logs: readonly unknown[][]): () => void {
  const kept = logs.map((log) => [log, log.slice()] as const);
  return () => {
    for (const [log, entries] of kept) {
      log.length = 0;
      for (const entry of entries) log.push(entry);
    }
  };
}
