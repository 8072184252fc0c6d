import { approvalCommands } from './command-specs/approval.ts';
import { driftCommands } from './command-specs/drift.ts';
import { execCommands } from './command-specs/exec.ts';
import { inspectionCommands } from './command-specs/inspection.ts';
import { installationCommands } from './command-specs/installation.ts';
import { integrationCommands } from './command-specs/integration.ts';
import { mainCommands } from './command-specs/main.ts';
import { recoveryCommands } from './command-specs/recovery.ts';
import { stateCommands } from './command-specs/state.ts';

/** Every command and subcommand by its name. `events/command-spelling.ts` says how it is typed. A command's module is loaded only when it runs. */
export const commandTable = {
  ...mainCommands,
  ...execCommands,
  ...approvalCommands,
  ...driftCommands,
  ...inspectionCommands,
  ...stateCommands,
  ...installationCommands,
  ...recoveryCommands,
  ...integrationCommands,
};

export type CommandName = keyof typeof commandTable;
