import { filesMatching } from '../model/source-text.ts';
import type { MigrationTool } from '../model/tool.ts';
import { tableOfNames } from './other.ts';

export const flyway: MigrationTool = {
  program: /\bflyway\b/,
  failure: {
    code: /^SQL State +: (\w{5})\nError Code +: 0\nMessage +: (?:ERROR|FATAL): /,
    file: /^Location +: .*?([^/\s]+) \(/,
  },
  // Repeatable and undo files have no history.
  files: { ignored: /^(?:R|U[\d._]+)__/, runsAnywhere: /^V[\d._]+__/ },
  table: tableOfNames,
  inputs: {
    settingsFor: (tree, folder, command) =>
      filesMatching(tree, folder, /\bflyway\b/.test(command) ? ['flyway.conf', 'flyway.toml'] : []),
  },
};
