import { generateKeyPairSync } from 'node:crypto';
import { demo } from '../../../infra/simulator/seed.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { githubApp } from '../../../shared/platform/github/client/app.ts';
import { appDeliveries } from '../../../shared/platform/github/client/deliveries.ts';
import { githubSend } from '../../../shared/platform/github/client/send.ts';
import { githubCodeHost } from '../../../shared/platform/github/code-host.ts';

/** Exercises GitHub requests that a basic run does not send: App settings, deliveries, approvers, comments, the dashboard and source archives. */
export async function sendGithubRequests(baseUrl: string, comment: number, mergeCommit: string): Promise<void> {
  const { privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
  const credentials = { appId: 1_204_512, privateKey };
  const send = githubSend({ baseUrl, clock: systemClock });
  const app = githubApp(credentials, send);
  await app.describe();
  await app.hook();
  await app.installations();
  const deliveries = appDeliveries(credentials, send);
  for await (const { id } of deliveries.since(0)) {
    await deliveries.redeliver(id);
    break;
  }
  const host = githubCodeHost({ baseUrl, credentials, clock: systemClock });
  const repository = { id: String(demo.repositoryId), owner: demo.owner, name: demo.repository, defaultBranch: 'main' };
  await host.permission(repository, 'robin');
  await host.isPerson(repository, 'robin');
  await host.inTeam(repository, `${demo.owner}/releases`, 'robin');
  await host.comment(repository, comment);
  const marker = /^dashboard$/;
  const made = await host.issues?.create(repository, {
    title: 'Dashboard',
    body: 'dashboard',
    label: 'lockkeeper',
    marker,
  });
  const number = made?.number ?? 0;
  await host.issues?.find(repository, 'lockkeeper', marker);
  await host.issues?.read(repository, number);
  await host.issues?.write(repository, number, { body: 'dashboard\n', open: false });
  await host.issues?.edits(repository, number);
  await host.authorsOf(repository, mergeCommit);
  await host.commits?.(repository, { commit: mergeCommit, path: 'release.plan.yaml' });
  const check = {
    name: 'lockkeeper / preview',
    commit: mergeCommit,
    externalId: 'looked-up',
    title: 'Applying',
    summary: 'Applying',
  };
  await host.channels?.upsertCheck(repository, { ...check, status: 'in_progress' });
  await host.channels?.deleteComment(repository, comment);
  const deployment = {
    run: 'r',
    commit: mergeCommit,
    environment: 'qa',
    plan: 'main',
    scope: 'main',
    tier: 'lasting',
  } as const;
  const id = (await host.deployments?.create(repository, deployment)) ?? 0;
  await host.deployments?.addStatus(
    repository,
    id,
    { state: 'success', description: 'Applied' },
    'https://log.example/',
  );
  await host.deployments?.find(repository, deployment);
  await host.deployments?.latestStatus(repository, id);
  await host.archive(repository, demo.mainCommit);
}
