<!-- A file's name on one line. A long one is cut before its extension, and the extension stays at
     the right whatever the direction of the rest, so that no name can pass for another type. -->
<script lang="ts">
  import { isolatedName, splitName } from "../../files/offer";

  interface Props {
    name: string;
    isFolder?: boolean;
  }
  const { name, isFolder = false }: Props = $props();

  const { stem, extension } = $derived(splitName(name, isFolder));
</script>

<span class="line">
  <span class="name" dir="ltr" title={isolatedName(name, isFolder)} data-testid="file-name">
    <bdi class="stem">{stem}</bdi><bdi class="extension" dir="ltr">{extension}</bdi>
  </span>
</span>

<style>
  .line,
  .name {
    display: flex;
    min-width: 0;
  }

  .stem {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: pre;
  }

  .extension {
    flex: none;
    max-width: 100%;
  }
</style>
