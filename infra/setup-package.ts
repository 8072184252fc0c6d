import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { CliCredentialsStackSynthesizer, type IReusableStackSynthesizer } from 'aws-cdk-lib';
import {
  defaultInstallation,
  placeholders,
  type SetupPackage,
  type SetupPackages,
  setupDescription,
} from './constructs/settings.ts';
import { awsTiming } from './constructs/timing.ts';
import { LockkeeperStack } from './lockkeeper-stack.ts';
import { withTemporaryApp } from './template.ts';

interface AssetManifest {
  readonly files: Readonly<Record<string, { readonly source: { readonly path: string; readonly packaging: string } }>>;
}

/** Synthesizes the production templates for the bundles in `directory`, in a form that needs no `cdk bootstrap`. */
export const synthesizeSetupPackage = (directory: string): SetupPackages => ({
  ...synthesize(directory, { console: false }),
  withConsole: synthesize(directory, { console: true }),
});

function synthesize(directory: string, options: { readonly console: boolean }): SetupPackage {
  const { codeBucket: fileAssetsBucketName, ...settings } = placeholders;
  const defaultStackSynthesizer = new CliCredentialsStackSynthesizer({
    fileAssetsBucketName,
  }) as IReusableStackSynthesizer;
  return withTemporaryApp({ defaultStackSynthesizer, context: { 'aws:cdk:disable-asset-staging': true } }, (app) => {
    const { artifactId } = new LockkeeperStack(app, defaultInstallation, {
      ...settings,
      ...options,
      timing: awsTiming,
      code: { directory },
      description: setupDescription,
    });
    const template = app.synth().getStackArtifact(artifactId).template as SetupPackage['template'];
    const { files } = JSON.parse(readFileSync(join(app.outdir, `${artifactId}.assets.json`), 'utf8')) as AssetManifest;
    const zipped = Object.entries(files).filter(([, { source }]) => source.packaging === 'zip');
    const assets = Object.fromEntries(zipped.map(([hash, { source }]) => [`${hash}.zip`, basename(source.path)]));
    return { template, assets };
  });
}
