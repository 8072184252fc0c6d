import { expect, it } from 'vitest';
import { githubApiUrl, githubSiteUrl } from './urls.ts';

it.each([
  ['https://github.com', 'https://api.github.com'],
  ['https://acme.ghe.com', 'https://api.acme.ghe.com'],
  ['https://git.example.com:8443', 'https://git.example.com:8443/api/v3'],
])('%s has its API at %s', (site, api) => {
  expect([site, `${site}/`, api, `${api}/`].map(githubApiUrl)).toEqual([api, api, api, api]);
  expect(githubSiteUrl(api)).toBe(site);
});

it.each([
  'git.example.com',
  'http://git.example.com',
  'https://github.com/acme',
  'https://user:password@git.example.com',
])('refuses %s', (url) => {
  expect(() => githubApiUrl(url)).toThrow('HTTPS');
});
