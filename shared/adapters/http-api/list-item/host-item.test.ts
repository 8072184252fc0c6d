import { expect, it } from 'vitest';
import { hostItem } from './host-item.ts';

it.each([
  ['Shop.example.com', 'shop.example.com'],
  ['https://Bücher.example/', 'xn--bcher-kva.example'],
  ['http://localhost:3000/', 'localhost'],
  ['https://{stack.siteHost}/', '{stack.siteHost}'],
])('%s is listed as %s', (given, host) => expect(hostItem(given)).toBe(host));

it.each(['https://feat/cart.example.com', '*.example.com', 'user@example.com', ''])('%j is refused', (given) =>
  expect(() => hostItem(given)).toThrow('must be a host name'),
);
