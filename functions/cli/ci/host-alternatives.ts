/** What a user of the CI host can do in place of a command that it refuses to start. */

const inClone = 'runs only in a clone with LOCKKEEPER_STATE';

const alternatives: readonly (readonly [command: RegExp, advice: string])[] = [
  [/\blockkeeper\s+run\s+output\b/g, `\`run output\` can print data, so it ${inClone}.`],
  [
    /\blockkeeper\s+show\b[^`\n]*--full\b/g,
    `\`show --full\` can print secrets, so it ${inClone}. Without one, list the values to show under \`drift.show\` in lockkeeper.yaml.`,
  ],
  [
    /\blockkeeper\s+drift\s+absorb\b/g,
    `\`drift absorb\` ${inClone}. Without one, edit the plan file in a pull request, and give the line the live value.`,
  ],
  [
    /\blockkeeper\s+exec\b/g,
    `\`exec\` ${inClone}, or as a step of your own workflow. You can also add a \`command.run\` line to the plan file.`,
  ],
  [
    /\blockkeeper\s+state\s+init\b/g,
    '`state init` needs the database owner’s URL, which no job should have. Ask its administrator to run it in a clone. Environments and secrets can also be edited in the repository’s settings.',
  ],
  [
    /\blockkeeper\s+state\s+(keys|unsaved|copy)\b/g,
    `Each of \`state keys\`, \`state unsaved\` and \`state copy\` can write secrets to a file, so it ${inClone}. Ask whoever keeps that secret.`,
  ],
];

export const alternativesFor = (text: string): string[] =>
  alternatives.filter(([command]) => text.match(command)).map(([, advice]) => advice);

export const withoutRefusedCommands = (text: string): string =>
  alternatives.reduce((rest, [command]) => rest.replace(command, ''), text);
