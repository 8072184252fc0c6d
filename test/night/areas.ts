/** The night's areas. `.ci/run` and `.github/workflows/night.yml` name the same ones, which a test checks. */
import { posix } from 'node:path';

interface Area {
  /** Its slow test files and their support code. A file that several areas match belongs to the first. */
  readonly tests: readonly string[];
  /** Other files whose change calls for a run of the area. */
  readonly covers: readonly string[];
}

export const areas = {
  kubernetes: {
    tests: [
      '{functions/tool-job,test/e2e,test/support}/kubernetes/**',
      'functions/tool-job/progress.full.test.ts',
      'test/e2e/{stories/cluster,postgres/rollback}.full.test.ts',
    ],
    covers: [
      'functions/tool-job/!(command|conftest|pulumi|terraform){,/**}',
      'shared/iac/!(hcl|pulumi|terraform){,/**}',
      'shared/{plan/params,engine/{jobs,stacks}}/**',
      'test/e2e/stories/**',
      'docs/examples/helm-neon/**',
    ],
  },
  pulumi: {
    tests: ['test/e2e/pulumi/**', 'test/e2e/stories/{pulumi.full.test,rows/pulumi}.ts'],
    covers: [
      'functions/tool-job/!(command|conftest|kubernetes|terraform){,/**}',
      'shared/iac/!(hcl|kubernetes|terraform){,/**}',
      'shared/{plan/params,drift/readers,engine/{jobs,stacks},workflows/approval}/**',
      'test/{e2e/stories,recordings/pulumi}/**',
      '.ci/pulumi/**',
    ],
  },
  stacks: {
    tests: [
      'functions/tool-job/**',
      'test/e2e/{aws-drift,differential,long-apply,outside-apply,stories}/**',
      'test/e2e/{conftest,merge-comment,memory,plan-access,progress,shared-builds,teardown,wide-stack}.full.test.ts',
      'test/e2e/stacks.test.ts',
      'test/simulation/history/tofu.full.test.ts',
    ],
    covers: [
      'shared/{drift,iac,plan/params,adapters/command,engine/{commands,jobs,kinds,migrations,stacks}}/**',
      'shared/{approvals/conftest,platform/checkout}/**',
      'functions/cli/{drift,backends/local/workers}/**',
      'test/{recordings,support/tools}/**',
    ],
  },
  workflows: {
    tests: [
      'test/e2e/{action,postgres,runners,servers,workflows}/**',
      'test/e2e/{cli-in-ci,state-copy.full}.test.ts',
      'test/contract/{postgres,postgres-server,vault}.full.test.ts',
      'test/simulation/history/postgres.full.test.ts',
      'test/support/{ci,postgres}/**',
    ],
    covers: [
      'action.yml',
      'functions/cli/{action,backends,checkout,ci,clean-up,doctor,github-settings,init/ci,state-copy,state-init}/**',
      'shared/{adapters/{http-api,servers},platform/{git,postgres,secrets},secrets}/**',
      '.ci/unleash/**',
    ],
  },
  cli: {
    tests: [
      'test/e2e/{init,ui}/**',
      'functions/cli/init/{own-output,unused-flags}.full.test.ts',
      'test/e2e/{cli,completion,examples,exec,keys,large-input,mcp,recipes}*.test.ts',
      'test/simulation/history/cli.full.test.ts',
    ],
    covers: [
      'functions/{cli,console,queries,web-app}/**',
      'shared/{adapters,plan,platform/{git,sqlite},render}/**',
      'shared/iac/**/cli/**',
      'infra/simulator/**',
      'test/support/ui/**',
      'docs/{examples/**,guides/http.md}',
    ],
  },
  package: {
    tests: [
      'infra/{cdk,release}/**',
      'infra/dependencies.full.test.ts',
      'test/{e2e/aws,ministack}/**',
      'test/e2e/{adapter-package,install.full}.test.ts',
    ],
    covers: [
      'infra/{*,{adapter-testing,constructs}/**}',
      'functions/cli/setup/**',
      'shared/{adapters/{kit.ts,aws/**,definition/**},platform/aws/**}',
      'test/live/**',
      '{adapters.ts,cdk.json,tsconfig.adapter.json}',
      'docs/guides/install.md',
    ],
  },
  mutants: {
    tests: ['test/{mutation,performance}/**', 'test/e2e/mutants.test.ts'],
    covers: ['shared/{approvals,dispatch,engine,intake,lifecycle,policy,runtime,store,table,workflows}/**'],
  },
  simulation: {
    tests: ['test/simulation/**'],
    covers: [
      'shared/{advice,approvals,dispatch,engine,errors,intake,lifecycle,model,policy,ports,reporting,runtime,store,table,workflows}/**',
      'test/{mutation,support/{faults,harness,invariants,ports}}/**',
    ],
  },
  installation: {
    tests: ['infra/local/**', 'test/{aws,contract}/**', 'test/e2e/*.test.ts'],
    covers: [
      'functions/{!(cli|tool-job),cli/backends/remote}/**',
      '{events,infra/{constructs,simulator},test/e2e/harness}/**',
      'shared/{dispatch,intake,platform/{aws,github,slack},reporting,runtime,store,table}/**',
      'docs/guides/deploy.md',
    ],
  },
  released: {
    tests: ['test/upgrade/guard/**', 'test/upgrade/released/{cluster,stores}.full.test.ts'],
    covers: ['action.yml', 'test/{e2e/workflows,scenarios,upgrade}/**/*.ts'],
  },
} as const satisfies Record<string, Area>;

export type AreaName = keyof typeof areas;

export const areaNames = Object.keys(areas) as readonly AreaName[];

/** @param file relative to the repository root, with forward slashes. It need not exist. */
export const isMatched = (file: string, patterns: readonly string[]): boolean =>
  patterns.some((pattern) => posix.matchesGlob(file, pattern));

export const areaOwning = (file: string): AreaName | undefined =>
  areaNames.find((name) => isMatched(file, areas[name].tests));
