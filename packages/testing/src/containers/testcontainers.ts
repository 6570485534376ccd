/** testcontainers is an optional peer dependency, which only tests in containers need. */
async function load(): Promise<typeof import('testcontainers')> {
  try {
    return await import('testcontainers');
  } catch (error) {
    const isMissing =
      error instanceof Error && 'code' in error && error.code === 'ERR_MODULE_NOT_FOUND' && error.message.includes("'testcontainers'");
    if (!isMissing) throw error;
    throw new Error('@lictor/testing/containers needs the package testcontainers: npm install --save-dev testcontainers', { cause: error });
  }
}

export const { AbstractStartedContainer, GenericContainer, getContainerRuntimeClient, Network, StartedNetwork, Wait } = await load();
