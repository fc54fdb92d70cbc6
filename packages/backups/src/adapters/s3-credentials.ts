/** The credentials that sign requests to S3: the keys in the options, or temporary ones from the AWS SDK. */

// Not `{ createRequire }`: the usual banner of an ES module bundle declares that name, too.
import NodeModule from 'node:module';
import type { S3Settings } from '../api/backup-types.ts';

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
}

/** Ask it before each request. It keeps temporary credentials, and renews them before they expire. */
export type CredentialProvider = () => Promise<Credentials>;

/** The part of the SDK that is used. It is an optional dependency, so its own types may be absent. */
interface AwsSdk {
  defaultProvider(options: {
    parentClientConfig: { region: string | undefined };
    ignoreCache: boolean;
  }): CredentialProvider;
}

export const providerOf = ({ credentials, region, ...keys }: S3Settings): CredentialProvider => {
  if (credentials === undefined) return () => Promise.resolve(keys as Credentials);
  const sdk = NodeModule.createRequire(import.meta.url)('@aws-sdk/credential-provider-node') as AwsSdk;
  // The region selects the endpoint of STS. With its cache, the SDK would read each file only once in a process.
  return sdk.defaultProvider({ parentClientConfig: { region }, ignoreCache: true });
};
