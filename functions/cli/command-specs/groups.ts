/** The entries of `--help` that only hold subcommands. `events/command-spelling.ts` says which. */
export const groups: Readonly<Record<string, string>> = {
  run: 'List and inspect runs; retry, cancel, undo or hotfix one',
  resource: 'Adopt, recreate, prune, forget or move resources',
  env: 'Hold or freeze an environment, or clean up its previews',
  state: 'Set up, copy or recover the state, and rotate its keys',
  aws: 'Set up an installation in AWS, and manage its secrets',
  tools: 'Recipes, schemas, shell completion, and tools for agents and CI',
};
