using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Options;

namespace Shop;

/// <summary>
/// Who may use the console: the names and passwords below <c>Staff</c> in the configuration. A real shop has its own sign-in.
/// </summary>
internal static class Staff
{
    public const string Operators = "operators";

    public static void AddStaff(this IServiceCollection services)
    {
        services.AddAuthenticationCore(options => options.AddScheme<BasicAuthentication>("Basic", displayName: null)).AddWebEncoders();
        services.AddAuthorizationBuilder().AddPolicy(Operators, policy => policy.RequireUserName("operator"));
    }

    private sealed class BasicAuthentication(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logs, UrlEncoder encoder,
        IConfiguration configuration) : AuthenticationHandler<AuthenticationSchemeOptions>(options, logs, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync()
        {
            var shown = Encoding.UTF8.GetBytes(Request.Headers.Authorization.ToString());
            var user = configuration.GetSection(nameof(Staff)).GetChildren()
                .FirstOrDefault(known => CryptographicOperations.FixedTimeEquals(
                shown, Encoding.UTF8.GetBytes($"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{known.Key}:{known.Value}"))}")));
            return Task.FromResult(user is null ? AuthenticateResult.NoResult() : AuthenticateResult.Success(new AuthenticationTicket(
                new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, user.Key)], Scheme.Name)), Scheme.Name)));
        }

        protected override async Task HandleChallengeAsync(AuthenticationProperties properties)
        {
            await base.HandleChallengeAsync(properties);
            if (configuration.GetSection(nameof(Staff)).Exists())
                Response.Headers.WWWAuthenticate = "Basic realm=\"shop\"";
            else
                await Response.WriteAsync("The shop has no staff. Start it with Staff__operator=PASSWORD, and sign in as operator.");
        }
    }
}
