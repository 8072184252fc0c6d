import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { App, type AppProps, BootstraplessSynthesizer, type IReusableStackSynthesizer } from 'aws-cdk-lib';
import { LockkeeperStack, type LockkeeperStackProps } from './lockkeeper-stack.ts';

export interface TemplateResource {
  readonly Type: string;
  readonly Properties?: Readonly<Record<string, unknown>>;
  readonly Metadata?: Readonly<Record<string, unknown>>;
  readonly DependsOn?: string | readonly string[];
  readonly DeletionPolicy?: string;
  readonly UpdateReplacePolicy?: string;
}

/** The parts of a CloudFormation template that Lockkeeper reads. */
export interface Template {
  readonly Parameters?: Readonly<
    Record<string, { readonly Type: string; readonly Default?: unknown; readonly AllowedPattern?: string }>
  >;
  readonly Resources: Readonly<Record<string, TemplateResource>>;
  readonly Outputs?: Readonly<Record<string, { readonly Value: unknown }>>;
}

/**
 * Synthesizes the template in process, without an AWS account. Functions have placeholder code and name their entry point in
 * `lockkeeper:entry` metadata.
 * @throws Error if the timing settings are inconsistent.
 */
export function synthesizeTemplate(props: Omit<LockkeeperStackProps, 'code'>): Template {
  const defaultStackSynthesizer = new BootstraplessSynthesizer() as IReusableStackSynthesizer;
  return withTemporaryApp({ defaultStackSynthesizer }, (app) => {
    const stack = new LockkeeperStack(app, 'Lockkeeper', { ...props, code: 'none' });
    return app.synth().getStackArtifact(stack.artifactId).template as Template;
  });
}

/** Calls `use` with an app whose output folder is deleted afterwards. */
export function withTemporaryApp<T>(props: AppProps, use: (app: App) => T): T {
  const outdir = mkdtempSync(join(tmpdir(), `lockkeeper-template-${process.pid}-`));
  try {
    return use(new App({ outdir, analyticsReporting: false, builtinCloudFormationValidation: false, ...props }));
  } finally {
    rmSync(outdir, { recursive: true, force: true });
  }
}
