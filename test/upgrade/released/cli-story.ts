/** The repository that `record-stores.ts` releases, once with a state folder and once with PostgreSQL. */

export const terraformRoot = (size: string): Record<string, string> => ({
  'infra/main.tf': `terraform {\n  backend "http" {}\n}\nresource "terraform_data" "queue" {\n  input = "${size}"\n}\n`,
});

/** Each environment has one subject. `live` follows `staging`. */
export const repositoryFiles = {
  '.gitignore': '.*\n!.gitignore\nbin\ntools\n*.tfstate\n*.log\n*.sql\nrecorded.json\n',
  'lockkeeper.yaml': `version: 1
events: { push: [staging, live] }
environments:
  preview: { commands: {} }
  production: { stacks: {} }
  held: { commands: {} }
  staging: { commands: {} }
  live: { commands: {}, after: { environment: staging, soak: 1h } }
`,
  'release.plan.yaml': `version: 1
environments: [preview, production, held, staging, live]
changes:
  - { id: queue, adapter: terraform, op: root, path: infra, environments: [production] }
  - id: login
    adapter: command
    op: run
    environments: [preview]
    run: sh login.sh
    repeatable: true
    when_changed: [login.sh]
    destroy: write-log "removed $LOCKKEEPER_OUTPUT_PASSWORD"
    outputs: { password: { sensitive: true } }
    env: { SCOPE: "\${ctx.scope}" }
  - id: deploy
    adapter: command
    op: run
    environments: [held, staging, live]
    run: write-log "deployed $TARGET"
    env: { TARGET: "\${ctx.env}" }
`,
  'login.sh': `hang-once
echo "password=$(echo "$SCOPE" | tr a-z A-Z)-CANARY" >> "$LOCKKEEPER_OUTPUT"
`,
  ...terraformRoot('small'),
};

/** Programs in `tools`, which commands find on the PATH. A path in a variable would change the lines on each machine. */
export const tools = {
  'write-log': '#!/bin/sh\necho "$1" >> "$(dirname "$0")/../commands.log"\n',
  'hang-once': '#!/bin/sh\nif [ -e "$0.armed" ]; then rm "$0.armed"; sleep 20; fi\n',
};

/** The interrupted run has a state folder of its own, because any command there would first resume it. */
export const interrupted = '--pr 2 --state-dir .lockkeeper/interrupted';
