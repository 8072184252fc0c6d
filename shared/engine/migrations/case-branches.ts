const block = /\bcase "?\$\{?1\b(\S*) in\b(.{0,20000}?)\besac\b/gs;

/** Drops the branches of a script's `case "$1"` that no caller selects. Keeps all if the argument is unclear. */
export function withoutUnusedBranches(commands: string): string {
  const words = new Set(commands.replace(block, '$1').match(/\w[\w:-]*/g));
  return commands.replace(block, (whole, _default, body: string) => {
    const used = body.split(';;').filter((branch) => {
      const labels = branch.slice(0, branch.indexOf(')')).match(/\w[\w:-]*/g) ?? [];
      return labels.some((label) => words.has(label));
    });
    // A branch may fall through, or call its own script.
    return used.length === 0 || used.some((branch) => /;&|\$0/.test(branch)) ? whole : used.join('\n');
  });
}
