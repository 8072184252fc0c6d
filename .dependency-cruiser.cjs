/** Import rules, checked by `npm run deps`. Biome finds cycles between files. See docs/contributing/architecture.md. */
const { existsSync, readdirSync } = require('node:fs');
const swc = require('@swc/core');

// dependency-cruiser has no option that turns on swc's JSX syntax.
const { parseFileSync } = swc;
swc.parseFileSync = (file, options) => parseFileSync(file, { ...options, tsx: file.endsWith('.tsx') });

const tests = '\\.(test|fixture)\\.ts$';
const sdks = '(^|/)node_modules/(@aws-sdk|@smithy|@octokit)/|^@(aws-sdk|smithy|octokit)/';

/** The source folders, lowest layer first. Each may import only those before it. */
const roots = ['events', 'shared', 'infra', 'functions'];

/**
 * The subfolders of each folder, in the same order, so that folders cannot form a cycle. `.` is the folder's own files.
 * `*` is every subfolder that is not listed; those may not import each other. Both come last by default.
 */
const layers = {
  events: 'control . comments',
  shared:
    'text time async errors input json redact yaml ports http table secrets drift model runtime plan advice policy iac store render engine reporting approvals lifecycle workflows intake dispatch adapters platform',
  'shared/adapters': 'definition params http servers sigv4 http-api',
  'shared/adapters/http-api': '. unmanaged resource',
  'shared/adapters/http-api/resource': 'line find diff write restore',
  'shared/approvals': 'conftest decisions rules gate . holds',
  'shared/drift': 'format readers',
  'shared/engine':
    'values migrations inspect apply remove actions manual stacks commands redeploy restore rollback kinds jobs',
  'shared/engine/commands': 'records inferred-target teardown databases . rehearsal',
  'shared/engine/inspect': 'ownership values rebuild',
  'shared/engine/migrations': 'model tools guesses listing history tables watch checks judge attempts',
  'shared/engine/stacks': 'changes files job state',
  'shared/iac': 'values diff hcl checkout file-search definition * . usage',
  'shared/iac/kubernetes': '. rollout manifests',
  'shared/iac/pulumi': 'refresh commands',
  'shared/iac/terraform': 'configuration commands state plan edits links',
  'shared/intake': 'requests schedule',
  'shared/intake/github': 'triggers comments',
  'shared/lifecycle': 'control promotion finish plan rules sources start transfer kinds prepare lost',
  'shared/lifecycle/kinds': 'definition command stack',
  'shared/model': 'config schema promotion phase iac op ledger approval dashboard scan run kinds',
  'shared/model/run': 'purpose . lines advice status',
  'shared/plan': 'recipes . catalog read',
  'shared/plan/recipes': '.',
  'shared/platform': '. aws checkout',
  'shared/platform/github': 'client files',
  'shared/platform/postgres': '.',
  'shared/policy': 'schema . authorize checks guards read',
  'shared/render': 'text view',
  'shared/render/text': '. approval run',
  'shared/reporting': 'report status publish dashboard drift',
  'shared/reporting/publish': 'outbox github slack notifications',
  'shared/store':
    'ledger runs tool-jobs lease receipts repositories approvals overrides freezes previews dashboard scans promotion sides moves',
  'shared/store/runs': '. lines',
  'shared/workflows': 'promotion checks gate release approval',
  infra: 'constructs simulator local * . cdk',
  'infra/adapter-testing': 'contract memory',
  'infra/local': 'process template wire iam data-plane lambda events * aws resources',
  'infra/simulator': 'kit rest * registry wire published',
  functions: 'runtime recording queries web-app * cli demo',
  'functions/cli':
    'model runs output checkout selectors ci github-settings backends plugins secrets init doctor drift queries * commands command-specs . action',
  'functions/cli/backends': '.',
  'functions/cli/backends/local': 'lock migration state workers identity postgres review',
  'functions/cli/checkout': 'git . project pull-requests',
  'functions/cli/commands': '. approval release inspection servers setup',
  'functions/cli/doctor': '. ci installation',
  'functions/cli/drift': '.',
  'functions/cli/init': 'model repository stacks',
  'functions/cli/init/migrations': 'source',
  'functions/cli/setup': 'session account * . trial',
  'functions/demo': 'harness output context actions chapters',
  'functions/tool-job': 'diagnostics process cache memory checkout install driver toolchain stack',
  'functions/tool-job/command': 'history schema cause connections',
  'functions/tool-job/kubernetes': 'access objects rollout * neighbours .',
  'functions/tool-job/kubernetes/helm': 'client release plan apply',
  'functions/tool-job/terraform': 'output calls prepare plan apply upstream . terragrunt',
  'functions/web-app': 'model buttons',
  'functions/web-app/browser': 'lib components',
};

/** One rule for each layer of `folder`, and of every folder below it. */
function layerRules(folder) {
  const entries = existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [];
  const subfolders = entries.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
  if (subfolders.length === 0) return [];
  const order = [...(layers[folder]?.split(' ') ?? []), '*', '.'];
  const rank = (name) => order.indexOf(order.includes(name) ? name : '*');
  const pattern = (name) => (name === '.' ? `^${folder}/[^/]+$` : `^${folder}/${name}/`);
  const names = [...subfolders, '.'];
  const rules = names.map((name) => ({
    name: 'layers',
    comment: `${folder}/${name} may import only the layers below it.`,
    from: { path: pattern(name), pathNot: tests },
    to: {
      path: `^${folder}/`,
      pathNot: names.filter((other) => other === name || rank(other) < rank(name)).map(pattern),
    },
  }));
  return [...rules, ...subfolders.flatMap((name) => layerRules(`${folder}/${name}`))];
}

const rootRules = roots.slice(0, -1).map((root, index) => ({
  name: 'layers',
  comment: `${root} may import only the layers below it.`,
  from: { path: `^${root}/`, pathNot: tests },
  to: { path: `^(${roots.slice(index + 1).join('|')})/` },
}));

const boundaryRules = [
  {
    name: 'not-resolved',
    comment:
      'An unresolved import escapes every other rule. aws-lambda has types only, and lockkeeper/* is this package.',
    from: {},
    to: { couldNotResolve: true, pathNot: '^(aws-lambda$|lockkeeper/)' },
  },
  {
    name: 'no-sdk-in-domain',
    comment: 'Only shared/platform calls AWS and GitHub. Other code uses ports.',
    from: { path: '^(shared|events)/', pathNot: ['^shared/platform/', tests] },
    to: { path: sdks },
  },
  {
    name: 'no-rendering-in-engine',
    comment: 'The engine returns data. The reporting layer turns it into text.',
    from: { path: '^shared/engine/', pathNot: tests },
    to: { path: '^shared/render/' },
  },
  {
    name: 'guesses-have-one-entry',
    comment: 'The guesses about what a migration command reads are reached only through their index.ts.',
    from: { pathNot: ['^shared/engine/migrations/guesses/', tests] },
    to: { path: '^shared/engine/migrations/guesses/', pathNot: '/index\\.ts$' },
  },
  {
    name: 'inferred-target-through-entry',
    comment: 'The guesses about what a `destroy` without a `target` removes stay behind infer.ts.',
    from: { pathNot: ['^shared/engine/commands/inferred-target/', tests] },
    to: { path: '^shared/engine/commands/inferred-target/(?!infer\\.ts$)' },
  },
  {
    name: 'migration-tools-through-registry',
    comment:
      'Other code asks the registry, and names no migration tool. Only a tool’s own detector may import its module.',
    from: { pathNot: ['^shared/engine/migrations/tools/', '^functions/cli/init/migrations/tools/', tests] },
    to: { path: '^shared/engine/migrations/tools/', pathNot: '/registry\\.ts$' },
  },
  {
    name: 'no-engine-in-adapters',
    comment: 'An adapter knows the Op contract and gets everything else as arguments.',
    from: { path: '^shared/adapters/', pathNot: tests },
    to: {
      path: '^shared/',
      pathNot:
        '^shared/(adapters|text|time|async|errors|input|json|redact|yaml|ports|http|secrets|plan|policy|iac|model/(config|iac|op))/',
    },
  },
  {
    name: 'servers-through-table',
    comment: 'Other code asks every server profile through profiles.ts, and never one by name.',
    from: { pathNot: ['^shared/adapters/servers/'] },
    to: { path: '^shared/adapters/servers/(?!profiles?\\.ts$)' },
  },
  {
    name: 'file-search-through-entry',
    comment: 'The guesses about which files a stack reads stay behind file-search.ts.',
    from: { pathNot: ['^shared/iac/file-search/'] },
    to: { path: '^shared/iac/file-search/(?!file-search\\.ts$)' },
  },
  {
    name: 'no-adapters-in-simulator',
    comment: 'A fake that shares code with its adapter would share its mistakes.',
    from: { path: '^infra/simulator/' },
    to: { path: '^shared/(adapters|http|render)/' },
  },
  {
    name: 'emulators-only-in-cli',
    comment: 'Only the CLI and tests start the local emulator or the provider simulator.',
    from: { path: '^infra/', pathNot: ['^infra/(local|simulator)/', tests] },
    to: { path: '^infra/(local|simulator)/' },
  },
  {
    name: 'small-webhooks',
    comment:
      'A webhook verifies, records and queues. Its bundle must not reach adapters, the engine, renderers or the CDK.',
    from: { path: '^functions/(github-webhook|slack-interaction)/', pathNot: tests },
    to: { path: ['^shared/(adapters|engine|render)/', '^infra/'], reachable: true },
  },
  {
    name: 'cli-parts-are-lazy',
    comment:
      'Functions are bundled without a stack tool’s `cli` folder, so only its description and the CLI may import it.',
    from: { pathNot: ['^functions/cli/', '^shared/iac/.+/cli/', '^test/', tests] },
    to: { path: '^shared/iac/.+/cli/', dynamic: false },
  },
  {
    name: 'no-infra-in-handlers',
    comment:
      'A Lambda handler is configured through environment variables only. Bundling inlines the console’s assets.',
    from: { path: '^functions/', pathNot: ['^functions/(cli|demo)/', '^functions/console/assets\\.ts$', tests] },
    to: { path: '^infra/' },
  },
  {
    name: 'no-tests-in-product',
    comment: 'Product code imports no test code.',
    from: { path: '^(functions|infra|shared|events)/', pathNot: tests },
    to: { path: ['^test/', tests] },
  },
];

/** @type {import('dependency-cruiser').IConfiguration} */
module.exports = {
  forbidden: [...rootRules, ...roots.flatMap(layerRules), ...boundaryRules].map((rule) => ({
    severity: 'error',
    ...rule,
  })),
  options: {
    parser: 'swc',
    tsPreCompilationDeps: true,
    // No rule asks for cycles between files, whose search takes a third of the time.
    skipAnalysisNotInRules: true,
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '^(dist|cdk\\.out|coverage)/' },
    enhancedResolveOptions: {
      extensions: ['.ts', '.js', '.mjs', '.json'],
      exportsFields: ['exports'],
      conditionNames: ['import', 'require', 'node', 'default', 'types'],
    },
  },
};
