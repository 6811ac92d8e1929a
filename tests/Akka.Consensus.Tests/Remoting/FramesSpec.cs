using Akka.Consensus.Remoting;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Remoting;

/// <summary>Frames in a byte stream, however the stream is split.</summary>
public sealed class FramesSpec
{
    private const int Max = 200_000;

    [Theory(DisplayName = "Written frames should be read back, in whatever chunks they arrive")]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(65_536)]
    [InlineData(int.MaxValue)]
    public void What_was_written_should_be_read(int piece)
    {
        var frames = new[] { 0, 1, 5, 65_535, 65_536, Max, 7 }.Select(size => ByteString.CopyFrom([.. Enumerable.Range(size,
            size).Select(i => (byte)i)])).ToList();
        var buffer = new OutBuffer();
        foreach (var frame in frames)
            buffer.Add(frame.Span);
        var reader = new FrameReader(Max);
        var read = new List<ByteString>();

        for (var rest = buffer.Bytes; rest.Length > 0;)
        {
            var room = reader.Room.Span;
            var count = Math.Min(Math.Min(piece, rest.Length), room.Length);
            rest[..count].CopyTo(room);
            rest = rest[count..];
            reader.Came(count);
            while (reader.TryRead(out var frame))
                read.Add(frame);
        }

        Assert.Equal(frames, read);
    }

    [Theory(DisplayName = "An invalid frame length should be rejected before any memory is allocated for it")]
    [InlineData(-1)]
    [InlineData(int.MinValue)]
    [InlineData(Max + 1)]
    [InlineData(int.MaxValue)]
    public void A_length_that_no_frame_has_should_be_refused(int length)
    {
        var reader = new FrameReader(Max);
        BitConverter.GetBytes(length).CopyTo(reader.Room.Span);
        reader.Came(sizeof(int));

        Assert.Throws<InvalidDataException>(() => reader.TryRead(out _));
    }
}
