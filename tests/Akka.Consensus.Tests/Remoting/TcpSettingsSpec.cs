using System.Net.Sockets;
using Akka.Configuration;
using Akka.Consensus.Remoting;
using Xunit;

namespace Akka.Consensus.Tests.Remoting;

/// <summary>The settings of Akka's transport mean the same to ours, or they are refused.</summary>
public sealed class TcpSettingsSpec
{
    [Fact]
    public void A_buffer_size_of_zero_should_leave_the_default_of_the_platform()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        var defaults = (socket.SendBufferSize, socket.ReceiveBufferSize);

        Read("send-buffer-size = 0b, receive-buffer-size = 0b").Configure(socket);

        Assert.Equal(defaults, (socket.SendBufferSize, socket.ReceiveBufferSize));
    }

    [Theory]
    [InlineData("port = 0", true)]
    [InlineData("enforce-ip-family = true", false)]
    public void An_IPv6_socket_should_also_serve_IPv4_unless_the_family_is_enforced(string text, bool isDual)
    {
        if (!Socket.OSSupportsIPv6)
            return;
        using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);

        Read(text).Configure(socket);

        Assert.Equal(isDual, socket.DualMode);
    }

    [Theory]
    [InlineData("transport-protocol = udp", "transport-protocol")]
    [InlineData("byte-order = middle-endian", "byte-order")]
    [InlineData("byte-order = big-endian, enable-backwards-compatibility = true", "enable-backwards-compatibility")]
    public void A_setting_that_cannot_be_honoured_should_be_refused_by_name(string text, string key) =>
        Assert.Contains(key, Assert.Throws<ConfigurationException>(() => Read(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Settings_that_change_no_byte_on_the_wire_should_be_accepted() => Assert.False(Read(
        "enable-backwards-compatibility = true, batching.enabled = false, enable-pooling = false, write-buffer-high-water-mark = 1MiB")
        .IsBigEndian);

    private static TcpSettings Read(string text) => TcpSettings.Create(ConfigurationFactory.ParseString(text));
}
