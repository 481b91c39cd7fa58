<!-- A message's image in the list: its thumbnail at once, and the downloaded image when it is there. -->
<script lang="ts">
  import type { ThumbnailView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { type FileMessage, isDecodable, thumbnailUrl } from "../../files/offer";

  interface Props {
    group: string;
    message: FileMessage;
    thumbnail: ThumbnailView;
    /** The size of its frame in CSS pixels. */
    width: number;
    height: number;
    /** Whether it is cut to fill the frame. */
    isCropped?: boolean;
  }
  const { group, message, thumbnail, width, height, isCropped = false }: Props = $props();

  const desk = useDesk();
  let sharp = $state<string | null>(null);

  const { id, position } = $derived(message);
  const inGroup = $derived(group);
  const isReadable = $derived(isDecodable(message) && desk.files.statuses.of(group, message).isReadable);
  const side = $derived.by(() => {
    const scale = Math.max(width / thumbnail.width, height / thumbnail.height) * devicePixelRatio;
    return Math.ceil(Math.max(thumbnail.width, thumbnail.height) * scale);
  });

  $effect(() => {
    sharp = null;
    if (isReadable) return desk.files.sharp.load(id, { group: inGroup, position }, side, (src) => (sharp = src));
  });
</script>

<img
  src={sharp ?? thumbnailUrl(thumbnail)}
  alt=""
  draggable="false"
  class={{ cropped: isCropped }}
  style:width={isCropped ? "100%" : `${width}px`}
  style:aspect-ratio="{width} / {height}"
  data-testid="thumbnail"
  data-sharp={sharp !== null}
/>

<style>
  /* The ratio is the frame's, not the image's own, so decoding moves nothing. */
  img {
    display: block;
    min-width: 0;
    min-height: 0;
    max-width: 100%;
    object-fit: contain;
  }

  .cropped {
    object-fit: cover;
  }
</style>
